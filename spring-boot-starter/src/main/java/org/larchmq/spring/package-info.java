/**
 * Spring Boot auto-configuration. One jar serves Boot 3.5 and 4.x, so classes that moved between them are referred to by name
 * or behind a class condition.
 *
 * <p>Applications use {@link org.larchmq.spring.LarchTemplate} and the standard Spring JMS API; all beans are thread-safe. Start
 * reading at {@link org.larchmq.spring.LarchAutoConfiguration}.
 */
package org.larchmq.spring;
