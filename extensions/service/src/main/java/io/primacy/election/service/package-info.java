/**
 * Lets an application work while it leads an election.
 *
 * <p>{@link io.primacy.election.service.ElectionService} starts the components of the application
 * when this node is elected and stops them before another node can lead. Health checks and the
 * location of the writable database server decide whether this node may lead. A complete example:
 *
 * <pre>{@code
 * Elections elections = Elections.open(config);
 * ElectionService service =
 *     ElectionService.builder(elections)
 *         .candidate("ledger", Candidacy.plain())
 *         .components("ledger", new Journal(), new Scheduler()) // Stop in the reverse order.
 *         .healthCheck(new NamedCheck("disk", Set.of(), Schedule.DEFAULT, disk::check))
 *         .extension(new ElectionMetrics(meterRegistry)) // Optional, requires Micrometer.
 *         .build();
 * service.start();
 *
 * service.status().election("ledger").isActive(); // True while the components run.
 *
 * service.close(); // Stops the components, hands over, and closes the elections.
 * }</pre>
 *
 * <p>The classes that the application implements or creates are {@link
 * io.primacy.election.service.Component}, {@link io.primacy.election.service.health.HealthCheck},
 * {@link io.primacy.election.service.health.NamedCheck} and {@link
 * io.primacy.election.service.NodeExtension}.
 */
@NullMarked
package io.primacy.election.service;

import org.jspecify.annotations.NullMarked;
