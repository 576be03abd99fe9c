package io.rollcall.server.admin.web.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.reflect.Reflection;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.WriteListener;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

/** Replaces the connection of an event stream, so that an event has arrived as soon as it is sent. */
final class RecordedStream extends ServletOutputStream {
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    RecordedStream(EventStream stream) throws IOException {
        ServletResponse response = Reflection.newProxy(ServletResponse.class, (_, _, _) -> this);
        stream.start(Reflection.newProxy(
                AsyncContext.class, (_, method, _) -> method.getName().equals("getResponse") ? response : null));
        stream.onWritePossible();
    }

    /** Returns the events that have arrived since the last call, each as its name, a space and its data. */
    List<String> take() {
        String text = received.toString(UTF_8);
        received.reset();
        return text.replaceAll("event: (.+)\ndata: (.+)\n\n", "$1 $2\n").lines().toList();
    }

    @Override
    public void write(int value) {
        received.write(value);
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void setWriteListener(WriteListener listener) {
        // This output is always ready, so it never has to call the listener.
    }
}
