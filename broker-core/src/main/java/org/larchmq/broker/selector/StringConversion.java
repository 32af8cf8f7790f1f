package org.larchmq.broker.selector;

import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Parses a string property as a number or a boolean. Text that is neither stays a string, so the comparison is false. */
@NullMarked
final class StringConversion extends Expression.Operand {
    private static final int MAX_BYTES = 64;
    /** The cost of one conversion; see {@link Evaluation#spend}. */
    private static final int WORK = 200;

    private static final Pattern DECIMAL = Pattern.compile("[+-]?(?:\\d++(\\.\\d*+)?|(\\.\\d++))([eE][+-]?\\d++)?");

    private final Expression property;
    private final Type wanted;

    StringConversion(Expression property, Type wanted) {
        this.property = property;
        this.wanted = wanted;
    }

    @Override
    Type type() {
        return wanted;
    }

    @Override
    void load(Evaluation evaluation, Value into) {
        property.load(evaluation, into);
        if (into.kind != Value.STRING || into.length > MAX_BYTES || !evaluation.spend(WORK)) return;
        String text = into.string();
        if (wanted == Type.NUMBER) parseNumber(text, into);
        else if (text.equalsIgnoreCase("true")) into.setExact(Value.BOOLEAN, 1);
        else if (text.equalsIgnoreCase("false")) into.setExact(Value.BOOLEAN, 0);
    }

    private static void parseNumber(String text, Value into) {
        Matcher number = DECIMAL.matcher(text);
        if (!number.matches()) return;
        boolean isInteger = number.group(1) == null && number.group(2) == null && number.group(3) == null;
        if (isInteger && new BigInteger(text).bitLength() < Long.SIZE) into.setExact(Value.LONG, Long.parseLong(text));
        else into.setApproximate(Value.DOUBLE, Double.parseDouble(text));
    }
}
