export const clientWide = undefined;
