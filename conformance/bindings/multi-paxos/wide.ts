export const multiPaxosWide = undefined;
export const snapshotsWide = undefined;
export const multiPaxosStepWide = undefined;
export const snapshotsStepWide = undefined;
export const membersWide = undefined;
export const membersStepWide = undefined;
export const multiPaxosExtendedWide = undefined;
export const multiPaxosExtendedStepWide = undefined;
