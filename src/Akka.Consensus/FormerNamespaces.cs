// The first release had public types in these namespaces, and its programs import them. The types are now in Akka.Consensus. An import is
// valid only if its namespace has a type, and an internal one cannot make a name ambiguous.

namespace Akka.Consensus.Events
{
    internal static class FormerNamespace;
}

namespace Akka.Consensus.Registers
{
    internal static class FormerNamespace;
}
