module plain {
  requires io.netty.transport.classes.epoll;
  requires java.logging;
  requires java.naming;
  requires jdk.management;
  requires jdk.unsupported;
  requires org.slf4j;
  requires synod.client;
  requires synod.embedded;
  requires synod.model;
}
