package io.rollcall.server.store.records;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import java.lang.reflect.RecordComponent;
import org.jspecify.annotations.Nullable;

/** Makes Jackson refuse a record component that is null or missing, unless the component is {@link Nullable}. */
public final class RequiredComponents extends JacksonAnnotationIntrospector {
    @Override
    public JsonSetter.Value findSetterInfo(Annotated member) {
        if (member instanceof AnnotatedParameter parameter
                && parameter.getDeclaringClass().isRecord()) {
            RecordComponent component = parameter.getDeclaringClass().getRecordComponents()[parameter.getIndex()];
            if (!component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
                return JsonSetter.Value.forValueNulls(Nulls.FAIL, Nulls.FAIL);
            }
        }
        return super.findSetterInfo(member);
    }
}
