package io.balsa.statemachine;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;

/** Leaves out the generated classes, which use only Protobuf and take half of ArchUnit's time. */
final class NoGeneratedCode implements ImportOption {
    @Override
    public boolean includes(Location location) {
        return !location.contains("/proto/");
    }
}
