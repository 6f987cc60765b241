/** Returns the names of that many shards, such as `orders-0`. */
export function namesOf(length: number, prefix = "orders"): string[] {
  return Array.from({ length }, (_, index) => `${prefix}-${index}`);
}
