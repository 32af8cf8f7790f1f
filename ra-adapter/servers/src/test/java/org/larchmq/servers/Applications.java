package org.larchmq.servers;

import jakarta.ejb.MessageDriven;
import java.io.File;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.spec.WebArchive;

/** Makes applications that can be deployed in every server: each looks into its own file and passes over the others. */
final class Applications {
    private static final File ORDER_SERVICE = new File("../../samples/order-service");

    private Applications() {}

    static WebArchive orderService() {
        return ShrinkWrap.createFromZipFile(WebArchive.class, new File(ORDER_SERVICE, "target/order-service.war"));
    }

    /** An application that names the resources as the order service does. */
    static WebArchive of(String name, Class<?>... classes) {
        return withAdapter(name, "larchmq", classes)
                // in WildFly, definitions in annotations need the adapter's classes
                .setManifest(new StringAsset("Manifest-Version: 1.0\nDependencies: deployment.larchmq.rar\n"))
                .addAsWebInfResource(new StringAsset("<beans/>"), "beans.xml")
                .addAsWebInfResource(new File(ORDER_SERVICE, "src/main/webapp/WEB-INF/jboss-web.xml"))
                .addAsWebInfResource(new File(ORDER_SERVICE, "src/main/webapp/WEB-INF/glassfish-web.xml"));
    }

    /** An application that tells GlassFish and Open Liberty which adapter its message-driven beans have. */
    static WebArchive withAdapter(String name, String adapter, Class<?>... classes) {
        StringBuilder glassFish = new StringBuilder("<glassfish-ejb-jar><enterprise-beans>");
        StringBuilder openLiberty =
                new StringBuilder("<ejb-jar-bnd xmlns=\"http://websphere.ibm.com/xml/ns/javaee\" version=\"1.0\">");
        for (Class<?> bean : classes) {
            if (!bean.isAnnotationPresent(MessageDriven.class)) continue;
            glassFish
                    .append("<ejb><ejb-name>%s</ejb-name><mdb-resource-adapter><resource-adapter-mid>%s"
                            .formatted(bean.getSimpleName(), adapter))
                    .append("</resource-adapter-mid></mdb-resource-adapter></ejb>");
            openLiberty
                    .append("<message-driven name=\"%s\"><jca-adapter activation-spec-binding-name=\"%s\"/>"
                            .formatted(bean.getSimpleName(), adapter))
                    .append("</message-driven>");
        }
        return ShrinkWrap.create(WebArchive.class, name)
                .addClasses(classes)
                .addAsWebInfResource(
                        new StringAsset(glassFish + "</enterprise-beans></glassfish-ejb-jar>"), "glassfish-ejb-jar.xml")
                .addAsWebInfResource(new StringAsset(openLiberty + "</ejb-jar-bnd>"), "ibm-ejb-jar-bnd.xml");
    }
}
