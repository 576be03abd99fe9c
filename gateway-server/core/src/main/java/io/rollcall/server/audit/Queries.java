package io.rollcall.server.audit;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs SQL statements with parameters. */
final class Queries {
    /** The placeholder for a parameter that is a collection, for use after {@code IN}. */
    static final String LIST = "(SELECT value FROM json_each(?))";

    private static final ObjectMapper JSON = new ObjectMapper();

    private Queries() {}

    /** Converts the current row of a result. */
    interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    static void update(PreparedStatement statement, @Nullable Object... parameters) throws SQLException {
        bind(statement, parameters);
        statement.executeUpdate();
    }

    /** Returns the result of an aggregate query, or 0 if the result is null. */
    static long number(Connection connection, String sql, Object... parameters) throws SQLException {
        return rows(connection, sql, row -> row.getLong(1), row -> true, parameters)
                .get(0);
    }

    /** Returns the rows of a query, up to and including the first row that {@code isLast} accepts. */
    static <T> List<T> rows(
            Connection connection, String sql, RowMapper<T> mapper, Predicate<T> isLast, Object... parameters)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, parameters);
            List<T> rows = new ArrayList<>();
            try (ResultSet row = statement.executeQuery()) {
                for (boolean isDone = false; !isDone && row.next(); ) {
                    T value = mapper.map(row);
                    rows.add(value);
                    isDone = isLast.test(value);
                }
            }
            return rows;
        }
    }

    private static void bind(PreparedStatement statement, @Nullable Object[] parameters) throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            Object value = parameters[i];
            statement.setObject(
                    i + 1, value instanceof Collection ? JSON.valueToTree(value).toString() : value);
        }
    }
}
