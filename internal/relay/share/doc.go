// Package share divides a limited number of places, such as connections or requests, among sites and clients' addresses.
//
// Below its limit, a Pool admits everybody and ends nothing. From the limit on, whoever holds the most gives way. The weight
// of a claim is the number of places that its site holds, plus the number that its address holds. So the busiest site gives
// way to other sites, and the busiest address of a site to its other visitors. A new claim is then handled by the first of
// these rules that applies:
//
//  1. If one of the heaviest claims is stalled, it is ended, and the new claim takes its place.
//  2. If the new claim is among the heaviest, it is refused.
//  3. The new claim gets a place of the reserve, which is a sixteenth of the limit.
//  4. The heaviest claim is ended. Otherwise a few sites that hang one after another could use up the reserve.
package share
