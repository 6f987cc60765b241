/**
 * Keeps the keyboard's focus in the list of jobs visible. The list's header is sticky, and grows with its receipt.
 *
 * @module
 */

import { byId } from "./dom.ts";

/** Changes the list or its header. If a user of the keyboard saw the focused control before, it stays in view. */
export function keepingFocusInView(change: () => void): void {
  const [list, head] = [byId("jobs-rows"), byId("jobs-head")];
  const focused = document.activeElement;
  const isInView = (): boolean => {
    const { top } = focused!.getBoundingClientRect();
    return top >= Math.max(0, head.getBoundingClientRect().bottom) && top < innerHeight;
  };
  const wasInView = list.contains(focused) && focused!.matches(":focus-visible") && isInView();
  change();
  // The browser leaves this much room when it scrolls to a control that gets the focus.
  list.style.setProperty("--head", `${head.offsetHeight}px`);
  if (wasInView && !isInView()) focused!.scrollIntoView({ block: "center" });
}
