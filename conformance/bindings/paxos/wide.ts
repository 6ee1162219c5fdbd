export const paxosWide = undefined;
