package io.rollcall.server.store.records;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.lang.reflect.RecordComponent;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;

/** Makes Jackson refuse a record component that is null or missing, unless the component is {@link Nullable}. */
class RequiredComponents extends JacksonAnnotationIntrospector {
    @Override
    public JsonSetter.Value findSetterInfo(MapperConfig<?> config, Annotated member) {
        RecordComponent component = componentOf(member);
        return component != null && !component.getAnnotatedType().isAnnotationPresent(Nullable.class)
                ? JsonSetter.Value.forValueNulls(Nulls.FAIL, Nulls.FAIL)
                : super.findSetterInfo(config, member);
    }

    /** Also refuses a nullable component that is missing, unless it is an {@link AddedField}. */
    static final class WithExplicitNulls extends RequiredComponents {
        @Override
        public @Nullable Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
            RecordComponent component = componentOf(member);
            return component == null ? null : !component.isAnnotationPresent(AddedField.class);
        }
    }

    /** Returns null unless the member is a parameter of a record's constructor. */
    private static @Nullable RecordComponent componentOf(Annotated member) {
        return member instanceof AnnotatedParameter parameter
                        && parameter.getDeclaringClass().isRecord()
                ? parameter.getDeclaringClass().getRecordComponents()[parameter.getIndex()]
                : null;
    }
}
