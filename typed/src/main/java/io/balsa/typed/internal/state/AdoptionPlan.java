package io.balsa.typed.internal.state;

import java.util.Optional;

/**
 * The next step of a group toward the schema of this build.
 *
 * @param base the schema for which it was planned
 * @param command an adoption, if one would change something
 * @param obstacle why the group can't reach this build's schema now, with the remedy
 */
public record AdoptionPlan(GroupSchema base, Optional<byte[]> command, Optional<String> obstacle) {}
