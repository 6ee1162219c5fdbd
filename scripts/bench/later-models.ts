/**
 * Public models that were chosen after the checker had been tuned on the industrial ones. Their
 * bounds make TLC take at least five seconds. Five of them were set aside before any was timed.
 * They must never be profiled, so that their figures predict the speed on a user's model.
 */
import { type Derived, MAY_END, set, without } from './derived-models.ts';

const modelValues = (names: string): string =>
  names
    .split(' ')
    .map((name) => `${name} = ${name}`)
    .join(' ');

/** https://github.com/elastic/elasticsearch-formal-models at ca30663 */
const ELASTIC = 'elasticsearch-formal-models';

export const TUNED: readonly Derived[] = [
  {
    group: 'tuned',
    name: 'Elasticsearch ReplicaEngine',
    module: `${ELASTIC}/ReplicaEngine/tla/ReplicaEngine`,
    definitions: 'OneRequest == request_count <= 1',
    configuration: `SPECIFICATION Spec INVARIANT Invariant CONSTRAINT OneRequest
      CONSTANTS DocContent = {DocA, DocB} DuplicationLimit = 1 DocAutoIdTimestamp = 1000
      ${modelValues('ADD RETRY_ADD UPDATE DELETE NULL defaultInitValue')}
      ${modelValues('Lucene_addDocuments Lucene_updateDocuments Lucene_deleteDocuments')}`,
    edits: [],
  },
  {
    group: 'tuned',
    name: 'Apache BookKeeper',
    // https://github.com/Vanlightly/bookkeeper-tlaplus at fe199dc
    module: 'bookkeeper-tlaplus/BookKeeperProtocol',
    edits: [[/, b3, b4/, ''], set('WriteQuorum', 2), set('AckQuorum', 1), MAY_END],
  },
  {
    group: 'tuned',
    name: 'Hermes',
    // https://github.com/ease-lab/Hermes at 949229c
    module: 'Hermes/tla/Hermes',
    configuration: `SPECIFICATION H_Spec INVARIANTS HTypeOK HConsistent
      CONSTANTS H_NODES = {0, 1, 2} H_MAX_VERSION = 2`,
    edits: [MAY_END],
  },
  {
    group: 'tuned',
    name: 'MongoDB transactions',
    // https://github.com/mongodb-labs/vldb25-dist-txns at 74526c1
    module: 'vldb25-dist-txns/MCMultiShardTxn',
    config: 'models/MCMultiShardTxn',
    edits: [set('MaxOpsPerTxn', 1), without('SYMMETRY'), MAY_END],
  },
  {
    group: 'tuned',
    name: 'Serializable snapshot isolation',
    // https://github.com/pron/amazon-snapshot-spec at 9c60cb1
    module: 'amazon-snapshot-spec/serializableSnapshotIsolation',
    definitions: `WellFormed == WellFormedTransactionsInHistory(history)
      Serializable == CahillSerializable(history) /\\ BernsteinSerializable(history)`,
    configuration: `SPECIFICATION Spec
      CONSTANTS TxnId = {T1, T2} Key = {K1, K2} NoLock = NoLock
      INVARIANTS TypeInv WellFormed Serializable CorrectReadView FirstCommitterWins
      CorrectnessOfHoldingXLocks CorrectnessOfWaitingForXLock`,
    edits: [],
  },
  {
    group: 'tuned',
    name: 'ZooKeeper Zab',
    // https://github.com/BinyuHuang-nju/zab-tla at 6accd56
    module: 'zab-tla/Zab',
    definitions: `Limits ==
      [MaxTimeoutFailures |-> 2, MaxTransactionNum |-> 2, MaxEpoch |-> 3, MaxRestarts |-> 1]`,
    configuration: `SPECIFICATION Spec CONSTANTS Server = {s1, s2} Parameters <- Limits
      ${modelValues('NullPoint LOOKING FOLLOWING LEADING')}
      ${modelValues('ELECTION DISCOVERY SYNCHRONIZATION BROADCAST')}
      ${modelValues('CEPOCH NEWEPOCH ACKEPOCH NEWLEADER ACKLD COMMITLD PROPOSE ACK COMMIT')}
      INVARIANTS ShouldNotBeTriggered Leadership1 Leadership2 PrefixConsistency Integrity
      Agreement TotalOrder LocalPrimaryOrder GlobalPrimaryOrder PrimaryIntegrity`,
    edits: [MAY_END],
  },
];

export const UNTOUCHED: readonly Derived[] = [
  {
    group: 'untouched',
    name: 'Azure Cosmos DB',
    // https://github.com/Azure/azure-cosmos-tla at a8357c9
    module: 'azure-cosmos-tla/general-model/cosmos_client',
    configuration: `SPECIFICATION Spec INVARIANT Invariant
      CONSTANTS NumRegions = 2 NumWriteRegions = 1 NumClientsPerRegion = 1 MaxNumOp = 4 K = 2
      Consistency = "session"`,
    edits: [MAY_END],
  },
  {
    group: 'untouched',
    name: 'Kafka KIP-320',
    // https://github.com/hachikuji/kafka-specification at d68782b
    module: 'kafka-specification/Kip320',
    configuration: `SPECIFICATION Spec INVARIANTS WeakIsr StrongIsr
      CONSTANTS Replicas = {r1, r2, r3} LogSize = 2 MaxRecords = 2 MaxLeaderEpoch = 1`,
    edits: [MAY_END],
  },
  {
    group: 'untouched',
    name: 'Neon safekeepers',
    // https://github.com/neondatabase/neon at fa504217
    module: 'neon/safekeeper/spec/MCProposerAcceptorStatic',
    config: 'models/MCProposerAcceptorStatic_p2_a3_t2_l2',
    // A CHOOSE breaks the symmetry, so Lockstep refuses it.
    edits: [without('SYMMETRY'), set('max_entries', 1)],
  },
  {
    group: 'untouched',
    name: 'Viewstamped Replication',
    // https://github.com/Vanlightly/vsr-tlaplus at 7566e8a
    module: 'vsr-tlaplus/vsr-revisited/paper/VSR',
    edits: [set('StartViewOnTimerLimit', 1), [/, v2/, ''], MAY_END],
  },
  {
    group: 'untouched',
    name: 'Zen with terms',
    module: `${ELASTIC}/ZenWithTerms/tla/ZenWithTerms`,
    definitions: `Symmetry == Permutations(Nodes) \\cup Permutations(Values)
      MCTerms == 0..1
      MCVersions == 0..2
      MCInitialVersions == {0}`,
    configuration: `INIT Init NEXT Next SYMMETRY Symmetry CONSTRAINT StateConstraint
      CONSTANTS Nodes = {n1, n2} Values = {v1, v2}
      Terms <- MCTerms Versions <- MCVersions InitialVersions <- MCInitialVersions
      ${modelValues('Join PublishRequest PublishResponse Commit')}
      INVARIANTS OneMasterPerTerm LogMatching SingleNodeInvariant P2bInvariant
      CommittedValuesDescendantsFromCommittedValues CommittedValuesDescendantsFromInitialValue
      DescendantRelationIsStrictlyOrdered DescendantRelationIsTransitive
      NewerOpsBasedOnOlderCommittedOps CommitHasQuorumVsPreviousCommittedConfiguration`,
    // Current versions of TLC need the parentheses.
    moduleEdits: [[/SUBSET\(Nodes\)/, '(SUBSET Nodes)']],
    edits: [MAY_END],
  },
];
