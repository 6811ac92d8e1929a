using Akka.Actor;
using Akka.Consensus.Seats;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>The address and the application's name that a holder publishes.</summary>
public sealed class SeatContactSpec
{
    [Theory]
    [InlineData("akka.tcp://shop@127.0.0.1:4053", "")]
    [InlineData("akka.ssl.tcp://shop@shop-0.local:4053", "My.Shop")]
    [InlineData("akka.ssl.tcp://shop@[fd00::1]:4053", "a/b @ü:1?#%")]
    public void Both_should_be_read_back_and_Akka_should_find_the_address(string address, string application)
    {
        var contact = new SeatContact(Address.Parse(address), application);

        Assert.Equal(contact, SeatContact.Parse($"{contact}"));

        // This is how 2.0 reads the text.
        Assert.True(Address.TryParse($"{contact}", out var parsed));
        Assert.Equal(contact.Address, parsed);
    }

    [Theory]
    [InlineData("shop", "shop", false)]
    [InlineData("shop", "", false)]
    [InlineData("", "shop", false)]
    [InlineData("shop", "billing", true)]
    public void Only_two_different_names_should_clash(string own, string other, bool clashes)
    {
        var address = Address.Parse("akka.tcp://consensus@127.0.0.1:4053");

        Assert.Equal(clashes, new SeatContact(address, own).FindClash(new(address, other), "default") is not null);
    }
}
