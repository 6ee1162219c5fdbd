/**
 * The measured models of https://github.com/tlaplus/Examples. The two lists are fixed, so that
 * summaries of different measurements are comparable.
 */

export interface PublicModel {
  readonly name: string;
  /** The path below `specifications/`, without `.tla`. */
  readonly module: string;
  /** The configuration beside the module, if it has another name. */
  readonly config?: string;
  /** The model is meant to violate an invariant. */
  readonly violated?: boolean;
}

/** TLC took 2.5 to 5 seconds on these when they were chosen. */
export const SHORT: readonly PublicModel[] = [
  { name: 'SimplifiedFastPaxos', module: 'SimplifiedFastPaxos/Paxos' },
  { name: 'SDP_Verification', module: 'SDP_Verification/SDP_Attack_New_Solution_Spec/MC' },
  { name: 'SlidingPuzzles', module: 'SlidingPuzzles/SlidingPuzzles', violated: true },
  { name: 'MCLiveWriteThroughCache', module: 'SpecifyingSystems/Liveness/MCLiveWriteThroughCache' },
  { name: 'TokenRing', module: 'ewd426/TokenRing' },
  { name: 'MCPaxosTiny', module: 'PaxosHowToWinATuringAward/MCPaxos', config: 'MCPaxosTiny' },
  { name: 'ReadersWriters', module: 'ReadersWriters/MC' },
  { name: 'MCBinarySearch', module: 'LoopInvariance/MCBinarySearch' },
  { name: 'MCVoting', module: 'PaxosHowToWinATuringAward/MCVoting' },
];

/** TLC took 5 to 40 seconds on these. */
export const LONG: readonly PublicModel[] = [
  { name: 'Barriers', module: 'barriers/Barriers' },
  { name: 'SchedulingAllocator', module: 'allocator/SchedulingAllocator' },
  {
    name: 'MCReachabilityTestAllGraphs',
    module: 'MisraReachability/MCReachabilityTest',
    config: 'MCReachabilityTestAllGraphs',
  },
  { name: 'nbacg_guer01', module: 'nbacg_guer01/nbacg_guer01' },
  { name: 'SimpleRegular', module: 'TeachingConcurrency/SimpleRegular' },
  { name: 'SingleLaneBridge', module: 'SingleLaneBridge/MC' },
  { name: 'MCQuicksort', module: 'LoopInvariance/MCQuicksort' },
  { name: 'SlushSmall', module: 'SlushProtocol/Slush', config: 'SlushSmall' },
  { name: 'YoYoAllGraphs', module: 'YoYo/YoYoAllGraphs' },
  { name: 'MCBakery', module: 'Bakery-Boulangerie/MCBakery' },
  { name: 'GameOfLife', module: 'GameOfLife/GameOfLife' },
  { name: 'AllocatorImplementation', module: 'allocator/AllocatorImplementation' },
  { name: 'VoteProof', module: 'byzpaxos/VoteProof' },
  { name: 'MCKVsnap', module: 'KeyValueStore/MCKVsnap' },
  { name: 'MCParReach', module: 'MisraReachability/MCParReach' },
  {
    name: 'ElevatorLivenessMedium',
    module: 'MultiCarElevator/Elevator',
    config: 'ElevatorLivenessMedium',
  },
  {
    name: 'MCCheckpointCoordinationFailure',
    module: 'CheckpointCoordination/MCCheckpointCoordination',
    config: 'MCCheckpointCoordinationFailure',
    violated: true,
  },
  { name: 'MCLamportMutex', module: 'lamport_mutex/MCLamportMutex' },
  { name: 'MCNanoMedium', module: 'NanoBlockchain/MCNano', config: 'MCNanoMedium' },
  {
    name: 'MultiPaxos_MC_small',
    module: 'MultiPaxos-SMR/MultiPaxos_MC',
    config: 'MultiPaxos_MC_small',
  },
  { name: 'MCEWD687a', module: 'ewd687a/MCEWD687a' },
  { name: 'dijkstra-mutex', module: 'dijkstra-mutex/DijkstraMutex.toolbox/LSpec-model/MC' },
];
