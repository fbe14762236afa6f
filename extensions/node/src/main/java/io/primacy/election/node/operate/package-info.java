/**
 * The commands for operators, in the classes named {@code ...Command} and {@code ...Commands}.
 * Start with {@code StatusCommand}.
 *
 * <h2>What a command works on</h2>
 *
 * <ul>
 *   <li>The store: {@code CommandOptions}, {@code StoreOptions}, {@code StoreUrl}, {@code
 *       UrlLogin}, {@code MysqlTlsMode}
 *   <li>Its namespaces: {@code Namespaces}, {@code CronNamespace}, {@code StoreListing}, {@code
 *       StoreContents}, {@code ShardFilter}
 *   <li>One namespace: {@code NamespaceConnection}, {@code Catalog}, {@code Snapshots}, {@code
 *       LockSets}
 *   <li>The operator's arguments: {@code Seconds}, {@code TimeArgument}, {@code UnknownNames}
 * </ul>
 *
 * <h2>What it concludes</h2>
 *
 * <ul>
 *   <li>Who leads next, and why: {@code SuccessionPreview}, {@code FailedWork}, {@code IdleLeader},
 *       {@code LostLeaders}, {@code PendingFailback}
 *   <li>Whether a new leader's work has started: {@code WorkStart}
 *   <li>Whether a node may stop: {@code MajorityCheck}, {@code ShardStopCheck}, {@code ShardDrain}
 *   <li>The checks of {@code doctor}: {@code Diagnosis}, {@code ElectionDiagnosis}, {@code
 *       ShardDiagnosis}, {@code VoterDiagnosis}, {@code RecordSizes}
 *   <li>The results of those checks: {@code Finding}, {@code Verdict}
 *   <li>Mistakes in the setup: {@code MixedApplications}, {@code PiledUpNames}
 *   <li>Output: {@code StatusReport}, {@code LockReport}, {@code MoveReport}, {@code VoterReport},
 *       {@code UnlistedGroups}, {@code WatchedElection}, {@code Texts}
 * </ul>
 */
@NullMarked
package io.primacy.election.node.operate;

import org.jspecify.annotations.NullMarked;
