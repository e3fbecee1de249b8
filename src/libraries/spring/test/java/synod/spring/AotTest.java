package synod.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.GeneratedFiles;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.javapoet.ClassName;
import synod.spring.autoconfigure.SynodAutoConfiguration;

/** Runs the step of Spring's ahead-of-time build that turns a context into source code. */
class AotTest {
  @Test
  void anApplicationWithALeaderOnlyMethodCanBeProcessed() {
    var files = new InMemoryGeneratedFiles();
    var names = new NameGenerator(ClassName.get("example", "Application"));
    var generation = new DefaultGenerationContext(names, files);
    try (var context = new AnnotationConfigApplicationContext()) {
      TestPropertyValues.of("synod.election.name=billing").applyTo(context);
      context.register(
          LeaderOnlyIT.Scheduling.class, LeaderOnlyIT.Hourly.class, SynodAutoConfiguration.class);
      new ApplicationContextAotGenerator().processAheadOfTime(context, generation);
    }
    generation.writeGeneratedContent();

    assertThat(files.getGeneratedFiles(GeneratedFiles.Kind.SOURCE))
        .containsKey("synod/spring/leader/LeaderScheduling__BeanDefinitions.java");
  }
}
