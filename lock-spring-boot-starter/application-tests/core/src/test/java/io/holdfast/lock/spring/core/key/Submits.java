package io.holdfast.lock.spring.core.key;

import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.Principal;
import java.util.ArrayList;
import java.util.List;
import org.springframework.stereotype.Component;
import org.springframework.ui.Model;
import org.springframework.util.DigestUtils;
import org.springframework.validation.Errors;
import org.springframework.web.context.request.WebRequest;
import org.springframework.web.multipart.MultipartFile;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializerBase;

/**
 * Describes the user and the arguments of a request, for the annotation of docs/frameworks.md.
 * Works with Spring MVC, and Jackson 2 or 3.
 *
 * <p>Add other injected types to {@code NO_INPUT}, such as the class of your {@code
 * AuthenticationPrincipal}. Change {@link #user()} if your login does not set {@code
 * getRemoteUser()}, which Spring Security does. Anonymous visitors with the same address and no
 * session count as one user.
 *
 * <p>Form objects count as equal if their getters and public fields, including inherited ones, have
 * the same values. A form must not contain cycles.
 *
 * <p>If an argument is a {@code ServletRequest} or {@code WebRequest}, only the request parameters
 * are compared. A method that reads the body from the request needs its own key.
 */
@Component("submits")
class Submits {

  private static final List<Class<?>> NO_INPUT =
      List.of(ServletResponse.class, HttpSession.class, Principal.class, Errors.class, Model.class);

  private final HttpServletRequest request;
  private final JsonMapper mapper =
      JsonMapper.builder()
          .findAndAddModules()
          .addModule(new SimpleModule().addSerializer(MultipartFile.class, new FileHash()))
          .disable(MapperFeature.USE_ANNOTATIONS) // A write-only password counts too.
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .build();

  Submits(HttpServletRequest request) {
    this.request = request;
  }

  public String user() {
    return request.getRemoteUser() != null
        ? "user " + request.getRemoteUser()
        : "visitor " + request.getRemoteAddr() + " " + request.getRequestedSessionId();
  }

  public String json(Object[] arguments) throws IOException {
    List<Object> input = new ArrayList<>();
    for (Object argument : arguments) {
      if (argument instanceof ServletRequest || argument instanceof WebRequest) {
        input.add(request.getParameterMap());
      } else if (NO_INPUT.stream().noneMatch(type -> type.isInstance(argument))) {
        input.add(argument);
      }
    }
    return mapper.writeValueAsString(input);
  }

  static class FileHash extends ToStringSerializerBase {

    FileHash() {
      super(MultipartFile.class);
    }

    @Override
    public String valueToString(Object value) {
      MultipartFile file = (MultipartFile) value;
      try (InputStream content = file.getInputStream()) {
        return file.getOriginalFilename() + DigestUtils.md5DigestAsHex(content);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
