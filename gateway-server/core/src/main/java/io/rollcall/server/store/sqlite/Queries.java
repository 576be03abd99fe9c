package io.rollcall.server.store.sqlite;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Runs SQL statements with parameters. */
public final class Queries {
    /**
     * The SQL to write after {@code IN} when the query's parameter is a Java collection. The collection is bound as one
     * JSON array, which this subquery expands into its elements.
     */
    public static final String LIST = "(SELECT value FROM json_each(?))";

    private Queries() {}

    /** Converts the current row of a result. */
    public interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    /** Runs a statement once, and ignores its result. */
    public static void execute(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, parameters);
            statement.execute();
        }
    }

    public static void update(PreparedStatement statement, @Nullable Object... parameters) throws SQLException {
        bind(statement, parameters);
        statement.executeUpdate();
    }

    /** Returns the first value of a query, or 0 if that value is null or there is no row. */
    public static long number(Connection connection, String sql, Object... parameters) throws SQLException {
        return rows(connection, sql, row -> row.getLong(1), parameters).stream()
                .findFirst()
                .orElse(0L);
    }

    /** Returns the first column of all rows. */
    public static List<String> strings(Connection connection, String sql, Object... parameters) throws SQLException {
        return rows(connection, sql, row -> row.getString(1), parameters);
    }

    public static <T> List<T> rows(Connection connection, String sql, RowMapper<T> mapper, Object... parameters)
            throws SQLException {
        return rowsUntil(connection, sql, mapper, _ -> false, parameters);
    }

    /** Returns the rows of a query, up to and including the first row that {@code isLast} accepts. */
    public static <T> List<T> rowsUntil(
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
                    i + 1,
                    value instanceof Collection
                            ? JsonMapper.shared().valueToTree(value).toString()
                            : value);
        }
    }
}
