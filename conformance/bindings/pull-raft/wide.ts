export const pullRaftWide = undefined;
export const pullRaftStepWide = undefined;
export const pullRaftSyncWide = undefined;
export const pullRaftSyncStepWide = undefined;
export const pullRaftMembersWide = undefined;
export const pullRaftMembersStepWide = undefined;
export const pullRaftReconfigWide = undefined;
export const pullRaftArbitersWide = undefined;
