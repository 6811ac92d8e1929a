using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using CsCheck;
using Xunit;

namespace Akka.Consensus.Tests.Actors;

/// <summary>The rules of the address book, under any order of messages and cluster events.</summary>
public sealed class AddressBookSpec
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly NodeId Node = new("a");

    private static readonly Gen<(Kind Kind, Address Address, TimeSpan Pause)> Steps = Gen.Select(Gen.Enum<Kind>(),
        Gen.Int[1, 3].Select(port => new Address("akka.tcp", "shop", "127.0.0.1", port)),
        Gen.Int[0, 4].Select(size => size * size * Timeout / 3));

    private enum Kind
    {
        Joined,
        Removed,
        Disconnected,
        Message,
        SealedMessage,
    }

    [Fact]
    public void A_node_should_move_only_when_it_has_stopped_and_something_vouches_for_the_new_address() =>
        Steps.List[1, 200].SampleSeeded(steps =>
        {
            var (book, now, members) = (new AddressBook(Timeout), TimeSpan.Zero, new HashSet<Address>());
            (Address? Address, TimeSpan At, bool IsConnected) last = default;
            Address? proven = null;
            foreach (var (kind, address, pause) in steps)
            {
                now += pause;
                var (before, isRunning) = (book.Find(Node), last.IsConnected && now - last.At < Timeout);
                var isAccepted = Apply(book, now, kind, address, members);

                if (isRunning)
                    Assert.Equal(last.Address, book.Find(Node));
                else if (kind is Kind.SealedMessage or Kind.Joined)
                    Assert.Equal(address, book.Find(Node));
                if (kind is Kind.Message or Kind.SealedMessage)
                    Assert.Equal(book.Find(Node) == address, isAccepted);
                else if (kind != Kind.Joined)
                    Assert.Equal(before, book.Find(Node));
                if (kind == Kind.Message && isAccepted && before is not null && before != address)
                    Assert.True(members.Contains(address) || now - last.At >= 5 * Timeout);

                last = isAccepted ? (address, now, true) : last;
                last.IsConnected &= kind != Kind.Disconnected || address != last.Address;
                proven = isAccepted && kind == Kind.SealedMessage ? address : proven;
                Assert.Equal((last.Address, proven), (book.LastAddressOf(Node), book.ProvenAddressOf(Node)));
            }
        });

    private static bool Apply(AddressBook book, TimeSpan now, Kind kind, Address address, HashSet<Address> members)
    {
        switch (kind)
        {
            case Kind.Joined:
                members.Add(address);
                book.Add(now, Node, address);
                return false;
            case Kind.Removed:
                members.Remove(address);
                book.Remove(now, Node, address);
                return false;
            case Kind.Disconnected:
                book.Disconnected(now, address);
                return false;
            default:
                return book.TryHear(now, Node, address, isSealed: kind == Kind.SealedMessage);
        }
    }
}
