// Packages: Akka.Consensus.Hosting
using Akka.Consensus.Hosting;
using Akka.Hosting;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public interface IShopData;

    [JsonManifest("Buy")]                   // its name in the release that first stored it
    public sealed record Purchase(string Article) : IShopData;

    public static void AddSerializer(AkkaConfigurationBuilder akka) => akka.WithJsonSerializer<IShopData>(identifier: 7001);
    // sample end
}
