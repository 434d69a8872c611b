package io.balsa.server.command.shared;

import io.balsa.server.base.UserPath;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads arguments that name the file of a secret, and never quotes them. */
public final class SecretPathConverter implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
        try {
            return UserPath.ofSecret(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
