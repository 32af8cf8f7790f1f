package org.larchmq.servers.beans;

import jakarta.ejb.Singleton;
import jakarta.jms.JMSConnectionFactoryDefinition;
import jakarta.jms.JMSDestinationDefinition;

/** Defines resources in annotations. */
@Singleton
@JMSConnectionFactoryDefinition(
        name = "java:app/jms/defined",
        interfaceName = "jakarta.jms.ConnectionFactory",
        resourceAdapter = "larchmq")
@JMSDestinationDefinition(
        name = "java:app/jms/definedQueue",
        interfaceName = "jakarta.jms.Queue",
        className = "org.larchmq.ra.AdministeredQueue",
        resourceAdapter = "larchmq",
        destinationName = "defined")
public class Definitions {}
