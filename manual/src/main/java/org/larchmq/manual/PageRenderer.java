package org.larchmq.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Element;
import org.jspecify.annotations.NullMarked;

/** Converts one Markdown or source file to HTML whose links point into the site. Headings get the anchors that GitHub gives them. */
@NullMarked
final class PageRenderer {
    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());

    private final Parser parser = Parser.builder().extensions(EXTENSIONS).build();
    private final HtmlRenderer html =
            HtmlRenderer.builder().extensions(EXTENSIONS).build();
    private final SitePaths paths;

    PageRenderer(SitePaths paths) {
        this.paths = paths;
    }

    Page render(Path file) throws IOException {
        String text = Files.readString(file);
        Element content = SitePaths.isMarkdown(file)
                ? Jsoup.parseBodyFragment(html.render(parser.parse(text))).body()
                : listing(file, text);
        anchorRows(content);
        Element heading = content.selectFirst("h1");
        String title = heading == null ? paths.inCheckout(file) : heading.text();
        List<Path> linked = rewriteLinks(file, content);
        linkPictures(content);
        return new Page(paths.inSite(file), title, content, linked);
    }

    /** A narrow window shrinks a picture, so each one links to itself at full size. */
    private static void linkPictures(Element content) {
        for (Element picture : content.select("img:not(a img)")) {
            Element link = new Element("a").attr("href", picture.attr("src"));
            picture.replaceWith(link);
            link.appendChild(picture);
        }
    }

    private Element listing(Path file, String text) {
        String name = file.getFileName().toString();
        Element content = new Element("body");
        content.appendElement("h1").text(name);
        content.appendElement("p").appendElement("code").text(paths.inCheckout(file));
        content.appendElement("pre")
                .appendElement("code")
                .addClass("language-" + name.substring(name.lastIndexOf('.') + 1))
                .text(text);
        return content;
    }

    /** Gives each name in the first column of a table the anchor {@code ref-NAME}, for the search and the console. */
    private static void anchorRows(Element content) {
        Set<String> taken = new HashSet<>();
        for (Element cell : content.select("td:first-child")) {
            if (!cell.ownText().matches("[, ]*|\\(.*\\)")) continue; // a sentence that only mentions a name
            for (Element name : cell.select("code")) {
                String id = "ref-" + name.text().replaceAll("[^\\w.-]+", "-");
                if (taken.add(id)) name.id(id);
            }
        }
    }

    private List<Path> rewriteLinks(Path file, Element content) {
        List<Path> linked = new ArrayList<>();
        for (Element link : content.select("a[href], img[src]")) {
            String attribute = link.nameIs("a") ? "href" : "src";
            String address = link.attr(attribute);
            if (address.matches("(#|[a-z]+:).*")) continue;
            String relative = address.replaceFirst("#.*", "");
            Path target = file.resolveSibling(relative).normalize();
            if (!target.startsWith(paths.checkout()) || !Files.exists(target)) {
                // The tests fail for this. It must not keep anyone from building a broker.
                System.err.println(paths.inCheckout(file) + " links to " + address + ", which is not in the checkout");
            } else if (Files.isDirectory(target)) {
                String directory = paths.inCheckout(target);
                if (!link.text().contains(directory))
                    link.appendText(" (")
                            .appendChild(new Element("code").text(directory))
                            .appendText(")");
                link.unwrap();
            } else {
                link.attr(
                        attribute,
                        SitePaths.rootOf(paths.inSite(file))
                                + paths.inSite(target)
                                + address.substring(relative.length()));
                linked.add(target);
            }
        }
        return linked;
    }
}
