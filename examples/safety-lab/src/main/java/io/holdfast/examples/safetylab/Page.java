package io.holdfast.examples.safetylab;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Renders the results as a self-contained HTML page. */
final class Page {

  @SuppressWarnings("InlineFormatString") // The template is too long to stand in its method.
  private static final String BEFORE =
      """
      <!doctype html>
      <html lang="en">
      <head>
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width">
      <title>%s</title>
      <style>
      %s</style>
      </head>
      <body>
      <header>
      <h1>%s</h1>
      <p>Ann and Bob acquire the same lock, and write to one store while they hold it. Each scenario
      ran in virtual time, with Holdfast's production code and its Redis-compatible server, from seed
      %d.</p>
      <pre>examples/run %s --seed %d</pre>
      </header>
      """;

  private static final String LEGEND =
      """
      <ul class="legend">
      <li><i class="k ann"></i>Ann considers the lock held</li>
      <li><i class="k bob"></i>Bob does, too</li>
      <li><i class="k thin"></i>the holder in Redis</li>
      <li><i class="k both"></i>both consider it held</li>
      <li><i class="k dot"></i>a write</li>
      <li><b class="cross">&#10005;</b>a write that overwrites that of a later holder</li>
      <li><i class="k ring"></i>a write that the store rejected</li>
      </ul>
      """;

  private final StringBuilder html = new StringBuilder();
  private final Lab lab;

  private Page(Lab lab) {
    this.lab = lab;
  }

  static String of(Lab lab) {
    return new Page(lab).write();
  }

  private String write() {
    Program program = lab.program();
    html.append(
        BEFORE.formatted(
            program.title(), style(), program.title(), lab.seed(), program.command(), lab.seed()));
    table();
    html.append(LEGEND);
    for (Scenario scenario : lab.program().scenarios()) {
      scenario(scenario);
    }
    return html.append("</body>\n</html>\n").toString();
  }

  private static String style() {
    try (InputStream css = Page.class.getResourceAsStream("page.css")) {
      return new String(Objects.requireNonNull(css).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void table() {
    html.append("<table>\n<tr><th></th>");
    for (LockSetup setup : lab.program().setups()) {
      html.append("<th>%s</th>".formatted(setup.title()));
    }
    html.append("</tr>\n");
    for (Scenario scenario : lab.program().scenarios()) {
      html.append("<tr><th><a href=\"#%s\">%s</a></th>".formatted(scenario, scenario.title()));
      for (LockSetup setup : lab.program().setups()) {
        html.append("<td>%s</td>".formatted(badge(lab.history(scenario, setup).verdict())));
      }
      html.append("</tr>\n");
    }
    html.append("</table>\n");
  }

  private void scenario(Scenario scenario) {
    html.append(
        "<section id=\"%s\">\n<h2>%s</h2>\n<p>%s</p>\n<div class=\"runs\">\n"
            .formatted(scenario, scenario.title(), scenario.text()));
    for (LockSetup setup : lab.program().setups()) {
      History history = lab.history(scenario, setup);
      html.append(
          """
          <figure>
          <figcaption><strong>%s</strong> <small>%s</small> %s</figcaption>
          %s
          </figure>
          """
              .formatted(
                  setup.title(), setup.setting(), badge(history.verdict()), Timeline.of(history)));
    }
    html.append("</div>\n</section>\n");
  }

  private static String badge(Verdict verdict) {
    return "<span class=\"badge %s\">%s</span>".formatted(verdict.cssClass(), verdict.text());
  }
}
