package org.larchmq.servers.beans;

import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.EJB;
import jakarta.ejb.MessageDriven;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;

/** Listens without transactions, with the queue and the connection factory that its application defines. */
@MessageDriven(
        activationConfig = {
            @ActivationConfigProperty(propertyName = "connectionFactoryLookup", propertyValue = "java:app/jms/defined"),
            @ActivationConfigProperty(propertyName = "destinationLookup", propertyValue = "java:app/jms/definedQueue"),
            @ActivationConfigProperty(propertyName = "destinationType", propertyValue = "jakarta.jms.Queue"),
            @ActivationConfigProperty(propertyName = "messageSelector", propertyValue = "colour = 'blue'")
        })
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class SelfContained implements MessageListener {
    @EJB
    private Heard heard;

    @Override
    public void onMessage(Message message) {
        heard.add("self-contained");
    }
}
