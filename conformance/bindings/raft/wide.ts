export const raftWide = undefined;
export const raftStepWide = undefined;
export const raftLeaseWide = undefined;
export const raftExtendedWide = undefined;
export const raftExtendedStepWide = undefined;
