package io.rollcall.text;

/** Orders names and addresses as people expect: without regard to case, and with {@code gpu-2} before {@code gpu-10}. */
public final class NaturalOrder {
    private NaturalOrder() {}

    /** Compares two texts in linear time. The result is 0 only if they are equal. */
    public static int compare(String first, String second) {
        int i = 0;
        int j = 0;
        while (i < first.length() && j < second.length()) {
            int order;
            if (isDigit(first, i) && isDigit(second, j)) {
                int firstEnd = endOfDigits(first, i);
                int secondEnd = endOfDigits(second, j);
                order = compareNumbers(first.substring(i, firstEnd), second.substring(j, secondEnd));
                i = firstEnd;
                j = secondEnd;
            } else {
                order = Character.toLowerCase(first.charAt(i++)) - Character.toLowerCase(second.charAt(j++));
            }
            if (order != 0) {
                return order;
            }
        }
        int byLength = Integer.compare(first.length() - i, second.length() - j);
        return byLength != 0 ? byLength : first.compareTo(second);
    }

    private static int compareNumbers(String first, String second) {
        int length = Math.max(first.length(), second.length());
        return ("0".repeat(length - first.length()) + first).compareTo("0".repeat(length - second.length()) + second);
    }

    private static int endOfDigits(String text, int start) {
        int end = start;
        while (end < text.length() && isDigit(text, end)) {
            end++;
        }
        return end;
    }

    private static boolean isDigit(String text, int index) {
        return text.charAt(index) >= '0' && text.charAt(index) <= '9';
    }
}
