package io.balsa.server.command.shared;

import io.balsa.server.base.UserPath;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads options that name files. */
public final class PathConverter implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
        try {
            return UserPath.of(text);
        } catch (InvalidPathException e) {
            throw new TypeConversionException("'" + text + "' cannot be used as a file name: " + e.getReason()
                    + ". Java encodes file names by the locale, which is "
                    + System.getProperty("sun.jnu.encoding") + "; set LC_ALL=C.UTF-8 to use all names");
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
