/**
 * Election records kept by the nodes themselves: a replicated state machine on JGroups-raft. Begin
 * with {@code Voter}; docs/internals/stores.md lists the corrected rules and their tests.
 *
 * <h2>Corrections to JGroups and JGroups-raft</h2>
 *
 * <ul>
 *   <li>Raft's rules: {@code SafeRaft}, {@code SafeElection}, {@code InFlightEntries}, {@code
 *       NoDuplicates}
 *   <li>Voters that have lost their log: {@code Admission}, {@code Founding}, {@code TermSurvey},
 *       {@code LateVoters}
 *   <li>Logs of another cluster: {@code ClusterId}, {@code LogOrigin}, {@code ClusterFilter},
 *       {@code ForeignVoters}
 *   <li>Connections between voters: {@code Stack}, {@code ParallelTcp}, {@code PlainMessages},
 *       {@code VerifyByPort}, {@code Suspicions}, {@code MergeOrder}
 *   <li>Logging: {@code LibraryLog}
 * </ul>
 *
 * <h2>The log</h2>
 *
 * <ul>
 *   <li>On disk: {@code DurableLog}, {@code LogFile}, {@code Metadata}, {@code SnapshotFile},
 *       {@code DamagedLog}
 *   <li>Its content: {@code Command}, {@code Formats}, {@code LogApplier}, {@code
 *       ReplicatedRecords}
 * </ul>
 *
 * <h2>The client protocol</h2>
 *
 * <ul>
 *   <li>The client's side: {@code RemoteStore}, {@code ClientEndpoint}
 *   <li>The voter's side: {@code ClientListener}, {@code ClientService}
 *   <li>Messages: {@code Wire}, {@code VoterState}
 *   <li>Virtual records, which a voter generates on request: {@code Listing}, {@code StorageUsage},
 *       {@code VoterStatesRecord}
 *   <li>Access to both ports: {@code HandshakeLimiter}, {@code RaftTls}
 * </ul>
 *
 * <h2>The store</h2>
 *
 * <ul>
 *   <li>Entry points and setup: {@code RaftProvider}, {@code RaftSettings}, {@code RaftBackend},
 *       {@code RecordStore}, {@code JgroupsVersion}
 *   <li>A running voter: {@code Voter}, {@code RaftGroup}, {@code PendingWrites}, {@code
 *       AddressTracker}, {@code AddressConflict}
 *   <li>The state of the other voters: {@code VoterSurvey}, {@code VoterProbe}
 * </ul>
 */
@NullMarked
package io.primacy.election.raft;

import org.jspecify.annotations.NullMarked;
