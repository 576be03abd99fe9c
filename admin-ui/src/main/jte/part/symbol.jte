@param String state
!{String path = switch (state) {
    case "ready" -> "M-4.5 0a4.5 4.5 0 109 0 4.5 4.5 0 10-9 0";
    case "joining" -> "M-4-5l9 5-9 5z";
    case "unready" -> "M0-5.5L5.5 0 0 5.5-5.5 0z";
    case "suspected" -> "M0-5l5.5 10h-11z";
    case "failed" -> "M-4-4l8 8m0-8l-8 8";
    default -> "M-4 0a4 4 0 108 0 4 4 0 10-8 0";
};}<path class="${state.equals("failed") ? "outline cross" : state.equals("offline") ? "outline" : null}" d="${path}"/>